<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mycelium</groupId>
    <artifactId>mycelium</artifactId>
    <version>0.5.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>fleet-api</artifactId>
  <name>Mycelium :: fleet-api</name>
  <description>The values of the HTTP API, and its Java client.</description>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <configuration>
          <parameter>
            <!-- The manual does not list these parts of the client, so they may change. -->
            <excludes>
              <exclude>io.mycelium.fleet.client.ConfigClient</exclude>
              <exclude>io.mycelium.fleet.client.JobClient</exclude>
              <exclude>io.mycelium.fleet.client.ScheduleClient</exclude>
              <exclude>io.mycelium.fleet.client.ServiceClient</exclude>
              <exclude>io.mycelium.fleet.client.FleetClient#config()</exclude>
              <exclude>io.mycelium.fleet.client.FleetClient#jobs()</exclude>
              <exclude>io.mycelium.fleet.client.FleetClient#schedules()</exclude>
              <exclude>io.mycelium.fleet.client.FleetClient#services()</exclude>
              <exclude>io.mycelium.fleet.routes.FleetFile*</exclude>
              <exclude>io.mycelium.fleet.routes.JobResultsApi*</exclude>
              <exclude>io.mycelium.fleet.routes.JobsApi*</exclude>
              <exclude>io.mycelium.fleet.routes.SchedulesApi*</exclude>
              <exclude>io.mycelium.fleet.routes.ServicesApi*</exclude>
              <exclude>io.mycelium.fleet.routes.SettingsApi*</exclude>
            </excludes>
          </parameter>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
