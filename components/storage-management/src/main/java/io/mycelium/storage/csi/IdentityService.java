package io.mycelium.storage.csi;

import com.google.protobuf.BoolValue;
import io.grpc.ServerServiceDefinition;
import io.mycelium.api.ComponentLog;
import io.mycelium.storage.csi.Csi.GetPluginCapabilitiesRequest;
import io.mycelium.storage.csi.Csi.GetPluginCapabilitiesResponse;
import io.mycelium.storage.csi.Csi.GetPluginInfoRequest;
import io.mycelium.storage.csi.Csi.GetPluginInfoResponse;
import io.mycelium.storage.csi.Csi.PluginCapability;
import io.mycelium.storage.csi.Csi.ProbeRequest;
import io.mycelium.storage.csi.Csi.ProbeResponse;

/** The Identity service. */
record IdentityService(String version) {
  ServerServiceDefinition bind(ComponentLog log) {
    return new Calls("Identity", log)
        .on(
            "GetPluginInfo",
            GetPluginInfoRequest.parser(),
            _ ->
                GetPluginInfoResponse.newBuilder()
                    .setName(MyceliumCSIDriver.NAME)
                    .setVendorVersion(version))
        .on("GetPluginCapabilities", GetPluginCapabilitiesRequest.parser(), _ -> capabilities())
        .on(
            "Probe",
            ProbeRequest.parser(),
            _ -> {
              Programs.requireMounting();
              return ProbeResponse.newBuilder().setReady(BoolValue.of(true));
            })
        .build();
  }

  private static GetPluginCapabilitiesResponse.Builder capabilities() {
    var online =
        PluginCapability.VolumeExpansion.newBuilder()
            .setType(PluginCapability.VolumeExpansion.Type.ONLINE);
    return GetPluginCapabilitiesResponse.newBuilder()
        .addCapabilities(service(PluginCapability.Service.Type.CONTROLLER_SERVICE))
        .addCapabilities(service(PluginCapability.Service.Type.VOLUME_ACCESSIBILITY_CONSTRAINTS))
        .addCapabilities(PluginCapability.newBuilder().setVolumeExpansion(online));
  }

  private static PluginCapability.Builder service(PluginCapability.Service.Type type) {
    return PluginCapability.newBuilder()
        .setService(PluginCapability.Service.newBuilder().setType(type));
  }
}
