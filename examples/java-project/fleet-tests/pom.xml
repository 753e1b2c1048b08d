<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>example</groupId><artifactId>java-project</artifactId><version>1.0.0</version></parent>
  <artifactId>fleet-tests</artifactId>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>multi-jvm-tests</artifactId><scope>test</scope></dependency>
    <!-- For PartitionIT, whose fleet keeps its journal in PostgreSQL. -->
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>42.7.15</version><scope>test</scope></dependency>
    <!-- These make Maven prepare the two bundles first. -->
    <dependency><groupId>example</groupId><artifactId>renderer</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>example</groupId><artifactId>titles</artifactId><version>${project.version}</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>3.7.0</version>
        <executions><execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution></executions>
        <configuration>
          <!-- This test needs root. -Dit.test=PartitionIT runs it. -->
          <excludes><exclude>**/PartitionIT.java</exclude></excludes>
          <argLine>--enable-native-access=ALL-UNNAMED</argLine>
          <systemPropertyVariables>
            <mycelium.home>${mycelium.home}</mycelium.home>
            <mycelium.testbed.folder>${project.build.directory}/fleets</mycelium.testbed.folder>
          </systemPropertyVariables>
          <!-- A fleet this short-lived gains nothing from making a start-up cache. -->
          <environmentVariables><MYCELIUM_STARTUP_CACHE>off</MYCELIUM_STARTUP_CACHE></environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
