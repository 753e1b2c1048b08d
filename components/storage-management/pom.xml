<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mycelium</groupId>
    <artifactId>mycelium</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>storage-management</artifactId>
  <name>Mycelium :: storage-management</name>
  <description>MyceliumCSIDriver, ReplicationManager and LonghornIntegration.</description>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId><scope>provided</scope></dependency>

    <dependency><groupId>io.mycelium</groupId><artifactId>component-kit</artifactId><version>${project.version}</version><scope>test</scope></dependency>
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
          <mainClass>io.mycelium.storage.StorageManagement</mainClass>
          <retention>1h</retention>
          <memory>64 MiB</memory>
          <dataQuota>64 GiB</dataQuota>
          <permissions><permission>submit-tasks</permission></permissions>
          <operations>
            <create>Creates a volume: empty, or as a copy of a snapshot or another volume.</create>
            <list>Lists the volumes or the snapshots, a page at a time.</list>
            <snapshot>Copies a volume as it is now.</snapshot>
            <expand>Makes a volume larger.</expand>
            <delete>Deletes a volume that is not in use.</delete>
            <delete-snapshot>Deletes a snapshot.</delete-snapshot>
            <forwarded>Does the part of another task that needs this node's files.</forwarded>
          </operations>
          <inputs>
            <create>name:text size?:text replicas?:number on?:text from-snapshot?:text from-volume?:text</create>
            <list>snapshots?:boolean after?:text</list>
            <snapshot>name:text snapshot:text</snapshot>
            <expand>name:text size:text</expand>
            <delete>name:text</delete>
            <delete-snapshot>name:text</delete-snapshot>
          </inputs>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
