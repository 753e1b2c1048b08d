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

  <artifactId>storage-management</artifactId>
  <version>0.4.0</version>
  <name>Mycelium :: storage-management</name>
  <description>MyceliumCSIDriver, ReplicationManager and LonghornIntegration.</description>

  <properties>
    <grpc.version>1.86.0</grpc.version>
    <protobuf.version>4.37.1</protobuf.version>
  </properties>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>support</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-javalite</artifactId><version>${protobuf.version}</version></dependency>
    <dependency>
      <groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId><version>${grpc.version}</version>
      <exclusions>
        <exclusion><groupId>com.google.errorprone</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.google.j2objc</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId><version>${grpc.version}</version>
      <exclusions>
        <exclusion><groupId>com.google.errorprone</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.google.j2objc</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>

    <dependency><groupId>io.mycelium</groupId><artifactId>component-kit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <version>5.1.14</version>
        <executions>
          <execution>
            <goals><goal>generate</goal></goals>
          </execution>
        </executions>
        <configuration>
          <protoc>${protobuf.version}</protoc>
          <sourceDirectories><sourceDirectory>src/main/proto</sourceDirectory></sourceDirectories>
          <liteOnly>true</liteOnly>
        </configuration>
      </plugin>
      <plugin>
        <groupId>io.mycelium</groupId>
        <artifactId>component-kit</artifactId>
        <executions>
          <execution>
            <goals><goal>bundle</goal></goals>
          </execution>
        </executions>
        <configuration>
          <mainClass>io.mycelium.storage.StorageManagement</mainClass>
          <retention>1h</retention>
          <memory>64 MiB</memory>
          <dataQuota>64 GiB</dataQuota>
          <permissions><permission>submit-tasks</permission></permissions>
          <acceptedPins>
            <acceptedPin>
              <rule>exit</rule>
              <where>com.google.common.util.concurrent.UncaughtExceptionHandlers</where>
              <reason>A handler of Guava that neither gRPC nor this component installs.</reason>
            </acceptedPin>
          </acceptedPins>
          <operations>
            <create>Creates a volume: empty, or as a copy of a snapshot or another volume.</create>
            <list>Lists the volumes or the snapshots, a page at a time.</list>
            <snapshot>Copies a volume as it is now.</snapshot>
            <expand>Makes a volume larger.</expand>
            <delete>Deletes a volume that is not in use.</delete>
            <delete-snapshot>Deletes a snapshot.</delete-snapshot>
            <move>Moves a copy of a volume, or a snapshot, to another node.</move>
            <replicate>Changes the number of a volume's copies.</replicate>
            <verify>Checks, repairs and compares the copies of a volume.</verify>
            <recover>Makes a node's copy or a snapshot the content of a volume.</recover>
            <export>Tells which node serves the content of a snapshot.</export>
            <import>Begins a snapshot, whose content is then sent to this node.</import>
            <mycelium.drain>Names the last copies on a node, and moves them away.</mycelium.drain>
            <release>Ends the claim of a volume's user that is gone.</release>
            <address>Tells where NBD clients on this node find a volume.</address>
            <serve>Serves volumes over NBD and replicates them; runs as a resident.</serve>
            <forwarded>Does the part of another task that needs this node's files.</forwarded>
            <csi.serve>Runs the CSI driver on a Unix socket until it is cancelled.</csi.serve>
          </operations>
          <inputs>
            <create>name:text size?:text replicas?:number on?:text from-snapshot?:text from-volume?:text</create>
            <list>snapshots?:boolean after?:text</list>
            <snapshot>name:text snapshot:text</snapshot>
            <expand>name:text size:text</expand>
            <delete>name:text</delete>
            <delete-snapshot>name:text</delete-snapshot>
            <csi.serve>socket?:text</csi.serve>
            <move>name:text to:text from?:text snapshot?:boolean</move>
            <replicate>name:text replicas:number</replicate>
            <verify>name:text</verify>
            <recover>name:text from?:text from-snapshot?:text put-back?:number accept-damage?:boolean</recover>
            <export>name:text</export>
            <import>name:text size:number</import>
            <mycelium.drain>node:text step:text</mycelium.drain>
            <release>name:text</release>
            <address>name:text</address>
            <serve/>
          </inputs>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
