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

  <artifactId>audit</artifactId>
  <name>Mycelium :: audit</name>
  <description>Replay, causes, checkpoints and exports of the event log.</description>

  <properties>
    <test.jvm.unit-compiler>${test.jvm.c1}</test.jvm.unit-compiler>
  </properties>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>cluster-config</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>fleet-api</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>persistence</artifactId></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>io.mycelium</groupId>
      <artifactId>persistence</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency><groupId>org.apache.cassandra</groupId><artifactId>java-driver-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The event logs that tests of other modules use. -->
          <execution>
            <id>fixtures</id>
            <goals><goal>test-jar</goal></goals>
            <configuration>
              <!-- Maven resolves this jar also in a build without tests. -->
              <skip>false</skip>
              <includes>
                <include>io/mycelium/audit/proof/H2Log*</include>
                <include>io/mycelium/audit/proof/SignedLog*</include>
                <include>io/mycelium/audit/proof/Tampering*</include>
                <include>io/mycelium/audit/replay/WrittenLog*</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
