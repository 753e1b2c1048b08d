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

  <artifactId>cli</artifactId>
  <name>Mycelium :: cli</name>
  <description>The command line, the demo and the development loop.</description>

  <properties>
    <test.jvm.unit-compiler>${test.jvm.c1}</test.jvm.unit-compiler>
    <!-- As a node runs: the API is a module of the boot layer, everything else a class path. -->
    <test.jvm.modules>--module-path "${project.basedir}/../component-api/target/classes" --add-modules io.mycelium.api</test.jvm.modules>
  </properties>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>machine</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>sheets</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency>
      <groupId>org.apache.maven.resolver</groupId>
      <artifactId>maven-resolver-supplier-mvn3</artifactId>
      <exclusions><exclusion><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>
    <dependency><groupId>org.apache.cassandra</groupId><artifactId>java-driver-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>io.mycelium</groupId>
      <artifactId>persistence</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
