<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mycelium</groupId>
    <artifactId>mycelium</artifactId>
    <version>0.5.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>vm-manager</artifactId>
  <version>0.3.1</version>
  <name>Mycelium :: vm-manager</name>
  <description>QemuIntegration, VmLifecycleManager and KubeVirtController.</description>

  <properties>
    <fabric8.version>8.0.0</fabric8.version>
  </properties>

  <!-- The versions that this release of fabric8 and its Jackson 3 need. -->
  <dependencyManagement>
    <dependencies>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId><version>2.23</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>3.2</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>support</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>distributed-ram-contract</artifactId></dependency>
    <dependency>
      <groupId>io.fabric8</groupId><artifactId>kubernetes-client</artifactId><version>${fabric8.version}</version>
      <exclusions>
        <!-- The JDK's HTTP client takes the place of Vert.x and Netty. -->
        <exclusion><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-vertx</artifactId></exclusion>
        <exclusion><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-vertx-5</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-jdk</artifactId><version>${fabric8.version}</version></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId></dependency>

    <dependency><groupId>io.mycelium</groupId><artifactId>component-kit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>io.mycelium</groupId>
        <artifactId>component-kit</artifactId>
        <executions>
          <execution>
            <goals><goal>bundle</goal></goals>
          </execution>
        </executions>
        <configuration>
          <mainClass>io.mycelium.vm.VirtualMachineManager</mainClass>
          <retention>1h</retention>
          <memory>64 MiB</memory>
          <requires>
            <io.mycelium.ram.contract.DistributedRam>^1.0.0</io.mycelium.ram.contract.DistributedRam>
          </requires>
          <permissions><permission>kubernetes</permission><permission>submit-tasks</permission></permissions>
          <operations>
            <check>Validates a specification, and names the machine and the capabilities that it requires.</check>
            <host>Runs a machine until it stops.</host>
            <replica>Holds a copy of a machine's memory; the machine's host submits it.</replica>
            <pause>Pauses a machine.</pause>
            <resume>Resumes a paused machine.</resume>
            <stop>Presses a machine's power button, and waits until it is off.</stop>
            <migrate>Moves a running machine to another node; by default to the one that runs this operation.</migrate>
          </operations>
          <inputs>
            <check>spec:text</check>
            <host>spec:text on?:text</host>
            <replica>name:text id:text</replica>
            <pause>name:text seconds?:number</pause>
            <resume>name:text seconds?:number</resume>
            <stop>name:text seconds?:number</stop>
            <migrate>name:text to?:text seconds?:number</migrate>
          </inputs>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
