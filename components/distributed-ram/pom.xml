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

  <artifactId>distributed-ram</artifactId>
  <version>0.2.0</version>
  <name>Mycelium :: distributed-ram</name>
  <description>Replicates memory regions to other nodes.</description>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>support</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>distributed-ram-contract</artifactId></dependency>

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
          <mainClass>io.mycelium.ram.DistributedRamSystem</mainClass>
          <retention>1h</retention>
          <memory>64 MiB</memory>
          <provides>
            <io.mycelium.ram.contract.DistributedRam>1.0.0</io.mycelium.ram.contract.DistributedRam>
          </provides>
          <operations>
            <status>Shows how this node finds changed pages, and its sources and replicas.</status>
            <measure>Times the search for the changed pages of 128 MiB on this node.</measure>
          </operations>
          <inputs>
            <status/>
            <measure/>
          </inputs>
          <acceptedPins>
            <acceptedPin>
              <rule>native-code</rule>
              <where>io.mycelium.ram.Linux</where>
              <reason>Calls syscall of the C library that the JVM has loaded; no library is loaded and nothing calls back.</reason>
            </acceptedPin>
          </acceptedPins>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
