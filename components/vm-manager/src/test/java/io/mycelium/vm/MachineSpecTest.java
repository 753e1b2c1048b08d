package io.mycelium.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MachineSpecTest {
  private static final String YAML =
      """
      name: web
      memory: 1 GiB
      disks: [{file: root.QCOW2, readOnly: true}]
      network:
        ports: [{host: 8080, guest: 80}]
      replicas: 1
      """;

  @Test
  void parse_yamlAndJsonAsPeopleSaveThem_giveTheSameMachine() {
    MachineSpec spec = MachineSpec.parse(YAML);
    String json =
        """
        {
        \t"Name": "web", "memory": "1024m", "replicas": 1,
        \t"disks": [{"file": "root.QCOW2", "read-only": "YES"}],
        \t"network": {"ports": [{"host": 8080, "guest": 80, "protocol": "TCP"}]}
        }""";

    assertThat(spec.memoryBytes()).isEqualTo(1L << 30);
    assertThat(spec.disks()).containsExactly(new Disk.File("root.QCOW2", "qcow2", true));
    assertThat(spec.ports()).isEqualTo(List.of(new MachineSpec.Port("tcp", 8080, 80)));
    assertThat(MachineSpec.parse(json)).isEqualTo(spec);
    assertThat(MachineSpec.parse("\uFEFF" + YAML.replace("\n", "\r\n"))).isEqualTo(spec);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          name: web      | name: a,debug=on        | lower-case letters
          1 GiB          | 1024                    | a size such as
          readOnly: true | readOnly: false         | replicas and a writable disk
          readOnly: true | format: vmdk            | disks[0].format is 'vmdk'
          host: 8080     | host: 65536             | from 1 to 65535
          guest: 80}     | guest: 80}, {host: 8080, guest: 81} | one host port twice
          replicas: 1    | replicas: 4             | from 0 to 3
          replicas: 1    | qemuOptions: -usb       | unknown key 'qemuOptions'
          replicas: 1    | cloudInit: {userDataSecret: kubeconfig} | the cluster's credentials
          replicas: 1    | name: other             | duplicate key
          replicas: 1    | replicas: [             | not valid YAML
          replicas: 1    | kubevirt: {}            | unknown key 'file'
          """)
  void parse_mistake_isRefusedWithTheValueAndTheRule(String old, String wrong, String message) {
    assertThatThrownBy(() -> MachineSpec.parse(YAML.replace(old, wrong)))
        .isInstanceOf(MachineException.class)
        .hasMessageContaining(message);
  }
}
