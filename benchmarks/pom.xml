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

  <artifactId>benchmarks</artifactId>
  <name>Mycelium :: benchmarks</name>
  <description>Benchmarks, their baselines and the model of swarms; not part of the installation.</description>

  <dependencies>
    <!-- On the class path already when a bench runs. -->
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>node-app</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.cassandra</groupId><artifactId>java-driver-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><scope>provided</scope></dependency>
    <!-- Runs only in the JVMs that the benchmark 'host' starts. -->
    <dependency><groupId>io.mycelium</groupId><artifactId>component-host</artifactId><scope>provided</scope></dependency>
    <!-- For its queue of events. The copy in target/lib also serves ./mycelium simulate. -->
    <dependency><groupId>io.mycelium</groupId><artifactId>simulation</artifactId></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.framework</artifactId></dependency>
    <dependency><groupId>org.pf4j</groupId><artifactId>pf4j</artifactId></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId></dependency>
    <!-- The testbed's hosts. The program brings what else they need. -->
    <dependency>
      <groupId>io.mycelium</groupId><artifactId>multi-jvm-tests</artifactId>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/lib</outputDirectory>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>baselines</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
