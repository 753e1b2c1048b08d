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

  <artifactId>component-runtime</artifactId>
  <name>Mycelium :: component-runtime</name>
  <description>Module layers, tracked resources, sweep, proof of unload.</description>

  <properties>
    <test.jvm.unit-compiler>${test.jvm.c1}</test.jvm.unit-compiler>
    <!-- As a node runs: the API is a module of the boot layer, everything else a class path. -->
    <test.jvm.modules>--module-path "${project.basedir}/../component-api/target/classes" --add-modules io.mycelium.api</test.jvm.modules>
  </properties>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>distribution</artifactId></dependency>
    <dependency><groupId>com.dylibso.chicory</groupId><artifactId>compiler</artifactId></dependency>
    <dependency><groupId>com.dylibso.chicory</groupId><artifactId>runtime</artifactId></dependency>
    <dependency><groupId>com.dylibso.chicory</groupId><artifactId>wasm</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- Packed into a component of the tests: what a Jackson of its own leaves behind. -->
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Tests of the suites leave things in their JVM on purpose, such as threads that ignore interrupts.
         Those must not reach the unload proofs of another class. -->
    <profile>
      <id>suites</id>
      <activation><property><name>test.tags</name><value>!none()</value></property></activation>
      <properties><test.jvm.shared>false</test.jvm.shared></properties>
    </profile>
  </profiles>
</project>
