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

  <artifactId>component-host</artifactId>
  <name>Mycelium :: component-host</name>
  <description>Fetches, verifies, loads, counts, updates and unloads components inside any Java application.</description>

  <properties>
    <test.jvm.unit-compiler>${test.jvm.c1}</test.jvm.unit-compiler>
  </properties>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-runtime</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>distribution</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>io.mycelium</groupId>
      <artifactId>distribution</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- A test runs the host beside an application's own actors. -->
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor-typed_2.13</artifactId><scope>test</scope></dependency>
    <!-- A test runs the host from the nested jars of a Spring Boot application. -->
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-loader</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The benchmark 'host' runs and weighs the jars that an application gets. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/class-path.txt</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
