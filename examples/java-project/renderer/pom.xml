<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>example</groupId><artifactId>java-project</artifactId><version>1.0.0</version></parent>
  <artifactId>renderer</artifactId>

  <dependencies>
    <dependency><groupId>example</groupId><artifactId>contract</artifactId></dependency>
    <dependency><groupId>org.commonmark</groupId><artifactId>commonmark</artifactId><version>0.33.0</version></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-kit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.mycelium</groupId>
        <artifactId>component-kit</artifactId>
        <configuration>
          <mainClass>example.renderer.CommonMarkRenderer</mainClass>
          <provides><example.contract.Renderer>1.0.0</example.contract.Renderer></provides>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
