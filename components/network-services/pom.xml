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

  <artifactId>network-services</artifactId>
  <name>Mycelium :: network-services</name>
  <description>MonitoringManagerService and ConfigurationManagerService.</description>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId><scope>provided</scope></dependency>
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
          <mainClass>io.mycelium.services.network.NetworkServices</mainClass>
          <retention>15m</retention>
          <memory>8 MiB</memory>
          <operations>
            <monitor.sample>Samples this node and names its alerts.</monitor.sample>
            <monitor.fleet>Shows the latest sample of each node.</monitor.fleet>
            <monitor.history>Shows the last samples of this node.</monitor.history>
            <monitor.alerts>Shows the alerts of all nodes.</monitor.alerts>
            <monitor.thresholds>Shows the thresholds of the fleet, or replaces them.</monitor.thresholds>
            <monitor.watch>Samples again and again, so many times or until it is cancelled.</monitor.watch>
            <config.set>Adds a revision that changes some settings.</config.set>
            <config.get>Shows the latest revision, or an earlier one.</config.get>
            <config.history>Shows all revisions that are kept.</config.history>
            <config.rollback>Adds a revision with the settings of an earlier one.</config.rollback>
            <config.effective>Shows what is in force on this node.</config.effective>
          </operations>
          <inputs>
            <monitor.history>limit?:number</monitor.history>
            <monitor.thresholds>thresholds?:json</monitor.thresholds>
            <monitor.watch>samples?:number intervalMs?:number</monitor.watch>
            <config.set>settings:json expected?:number</config.set>
            <config.get>revision?:number</config.get>
            <config.rollback>revision:number</config.rollback>
          </inputs>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
