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

  <artifactId>pipelines</artifactId>
  <version>0.3.0</version>
  <name>Mycelium :: pipelines</name>
  <description>Runs pipelines, and repeats only the work that has changed.</description>

  <properties>
    <component-api.range>^0.1.4</component-api.range>
  </properties>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>sheets</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>support</artifactId></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>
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
          <mainClass>io.mycelium.pipelines.Pipelines</mainClass>
          <retention>24h</retention>
          <memory>96 MiB</memory>
          <permissions><permission>run-steps</permission></permissions>
          <operations>
            <check>Checks the pipeline that is its input, with its components and options.</check>
            <plan>Says which steps would run on the input files, and why.</plan>
            <run>Runs the pipeline that is its input on the input files.</run>
          </operations>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
