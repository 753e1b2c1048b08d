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

  <artifactId>network-services</artifactId>
  <version>0.2.0</version>
  <name>Mycelium :: network-services</name>
  <description>Monitoring, configuration, overlay networks and scheduled updates.</description>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>support</artifactId></dependency>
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
          <permissions><permission>manage-updates</permission></permissions>
          <operations>
            <monitor.sample>Samples this node and names its alerts.</monitor.sample>
            <monitor.fleet>Shows the latest sample of each node.</monitor.fleet>
            <monitor.history>Shows the last samples of this node.</monitor.history>
            <monitor.alerts>Shows the alerts of all nodes.</monitor.alerts>
            <monitor.thresholds>Shows the thresholds of the fleet, or replaces them.</monitor.thresholds>
            <monitor.watch>Samples again and again, so many times or until it is cancelled.</monitor.watch>
            <monitor.serve>As a resident, samples its node and sends alerts.</monitor.serve>
            <config.set>Adds a revision that changes some settings.</config.set>
            <config.get>Shows the latest revision, or an earlier one.</config.get>
            <config.history>Shows all revisions that are kept.</config.history>
            <config.rollback>Adds a revision with the settings of an earlier one.</config.rollback>
            <config.effective>Shows what is in force on this node.</config.effective>
            <network.serve>As a resident, keeps its node in all overlays.</network.serve>
            <network.plan>Shows what network.apply would change on each node.</network.plan>
            <network.apply>Declares or changes an overlay, and waits for the nodes.</network.apply>
            <network.list>Shows the declared overlays.</network.list>
            <network.status>Shows each node's state in an overlay.</network.status>
            <network.rotate>Replaces the keys of an overlay.</network.rotate>
            <network.remove>Removes an overlay from all nodes.</network.remove>
            <update.report>Shows the available updates of the fleet.</update.report>
            <update.plan>Shows the rollouts that update.run would start, in their order.</update.plan>
            <update.run>Rolls out held updates, zone by zone, and waits for their end.</update.run>
            <update.serve>As a resident, rolls out held updates in a window.</update.serve>
          </operations>
          <inputs>
            <monitor.history>limit?:number</monitor.history>
            <monitor.thresholds>thresholds?:json</monitor.thresholds>
            <monitor.watch>samples?:number intervalMs?:number</monitor.watch>
            <config.set>settings:json expected?:number</config.set>
            <config.get>revision?:number</config.get>
            <config.rollback>revision:number</config.rollback>
            <monitor.serve>intervalMs?:number</monitor.serve>
            <network.serve>intervalMs?:number</network.serve>
            <network.plan>name:text subnet?:text allow?:text port?:number mtu?:number rotateDays?:number</network.plan>
            <network.apply>name:text subnet?:text allow?:text port?:number mtu?:number rotateDays?:number expected?:number</network.apply>
            <network.status>name:text</network.status>
            <network.rotate>name:text</network.rotate>
            <network.remove>name:text</network.remove>
            <update.plan>components:text window?:text zones?:text canaries?:number errorBudget?:number canaryLimit?:text soak?:text watch?:text</update.plan>
            <update.run>components:text window?:text zones?:text canaries?:number errorBudget?:number canaryLimit?:text soak?:text watch?:text</update.run>
            <update.serve>components:text window?:text zones?:text canaries?:number errorBudget?:number canaryLimit?:text soak?:text watch?:text intervalMs?:number</update.serve>
          </inputs>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
