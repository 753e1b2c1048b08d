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

  <artifactId>persistence</artifactId>
  <name>Mycelium :: persistence</name>
  <description>Journals, event envelope and serialization, audit chain, replay.</description>

  <properties>
    <test.jvm.unit-compiler>${test.jvm.c1}</test.jvm.unit-compiler>
  </properties>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>actors</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-typed_2.13</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-query_2.13</artifactId></dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId></dependency>
    <dependency><groupId>org.apache.cassandra</groupId><artifactId>java-driver-core</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><optional>true</optional></dependency>
    <!-- The driver's annotations, without which the compiler warns. -->
    <dependency><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor-testkit-typed_2.13</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-testkit_2.13</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <!-- The driver, with those of its libraries that the program does not have. -->
          <execution>
            <id>cassandra-driver</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeGroupIds>org.apache.cassandra,com.datastax.oss,io.netty,io.dropwizard.metrics,org.hdrhistogram</includeGroupIds>
              <outputDirectory>${project.build.directory}/cassandra-driver</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>postgresql-driver</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeGroupIds>org.postgresql</includeGroupIds>
              <outputDirectory>${project.build.directory}/postgresql-driver</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The stores that tests of other modules use. -->
          <execution>
            <id>fixtures</id>
            <goals><goal>test-jar</goal></goals>
            <configuration>
              <!-- Maven resolves this jar also in a build without tests. -->
              <skip>false</skip>
              <includes>
                <include>io/mycelium/persistence/Memory*</include>
                <include>io/mycelium/persistence/cassandra/CassandraServer*</include>
                <include>io/mycelium/persistence/postgres/PostgresServer*</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
