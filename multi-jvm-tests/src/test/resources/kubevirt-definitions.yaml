# The fields of kubevirt.io/v1 that vm-manager sets or reads, written from KubeVirt's API reference.
# A server-side apply with any other field is refused.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: virtualmachines.kubevirt.io
spec:
  group: kubevirt.io
  scope: Namespaced
  names: {kind: VirtualMachine, plural: virtualmachines}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            status: {type: object, properties: {printableStatus: &text {type: string}}}
            spec:
              type: object
              required: [template]
              properties:
                runStrategy: {type: string, enum: [Always, Halted, Manual, Once, RerunOnFailure]}
                template:
                  type: object
                  properties:
                    spec:
                      type: object
                      required: [domain]
                      properties:
                        evictionStrategy: *text
                        terminationGracePeriodSeconds: {type: integer}
                        domain:
                          type: object
                          required: [devices]
                          properties:
                            cpu: {type: object, properties: {cores: {type: integer}}}
                            memory: {type: object, properties: {guest: {x-kubernetes-int-or-string: true}}}
                            firmware:
                              type: object
                              properties:
                                kernelBoot:
                                  type: object
                                  properties:
                                    kernelArgs: *text
                                    container: {type: object, required: [image], properties: {image: *text, kernelPath: *text, initrdPath: *text}}
                            devices:
                              type: object
                              properties:
                                autoattachPodInterface: {type: boolean}
                                disks:
                                  type: array
                                  items:
                                    type: object
                                    required: [name]
                                    properties: {name: *text, disk: {type: object, properties: {bus: *text, readonly: {type: boolean}}}}
                                interfaces:
                                  type: array
                                  items:
                                    type: object
                                    required: [name]
                                    properties:
                                      name: *text
                                      masquerade: {type: object}
                                      ports: {type: array, items: {type: object, required: [port], properties: {port: {type: integer}, protocol: *text}}}
                        networks: {type: array, items: {type: object, required: [name], properties: {name: *text, pod: {type: object}}}}
                        volumes:
                          type: array
                          items:
                            type: object
                            required: [name]
                            properties:
                              name: *text
                              containerDisk: {type: object, required: [image], properties: {image: *text}}
                              persistentVolumeClaim: {type: object, required: [claimName], properties: {claimName: *text, readOnly: {type: boolean}}}
                              cloudInitNoCloud:
                                type: object
                                properties: {userData: *text, networkData: *text, secretRef: {type: object, properties: {name: *text}}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: virtualmachineinstancemigrations.kubevirt.io
spec:
  group: kubevirt.io
  scope: Namespaced
  names: {kind: VirtualMachineInstanceMigration, plural: virtualmachineinstancemigrations}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            status: {type: object, properties: {phase: {type: string}}}
            spec:
              type: object
              properties:
                vmiName: {type: string}
                addedNodeSelector: {type: object, additionalProperties: {type: string}}
