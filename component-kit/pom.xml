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

  <artifactId>component-kit</artifactId>
  <version>0.1.4</version>
  <packaging>maven-plugin</packaging>
  <name>Mycelium :: component-kit</name>
  <description>For component authors: a Maven plugin that lints, bundles and signs a component, and a JUnit extension that runs it.</description>

  <properties>
    <test.jvm.unit-compiler>${test.jvm.c1}</test.jvm.unit-compiler>
    <!-- As a node runs: the API is a module of the boot layer, everything else a class path. -->
    <test.jvm.modules>--module-path "${project.basedir}/../component-api/target/classes" --add-modules io.mycelium.api</test.jvm.modules>
  </properties>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-runtime</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>distribution</artifactId></dependency>
    <dependency><groupId>org.apache.maven</groupId><artifactId>maven-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.maven</groupId><artifactId>maven-plugin-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.maven.plugin-tools</groupId><artifactId>maven-plugin-annotations</artifactId><scope>provided</scope></dependency>
    <!-- Authors bring the JUnit of their choice; the plugin needs none. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <configuration>
          <parameter>
            <!-- The released jar's hidden classes use types of that release's runtime, which is no API. -->
            <ignoreMissingClassesByRegularExpressions>
              <ignoreMissingClassesByRegularExpression>io\.mycelium\.runtime\..*</ignoreMissingClassesByRegularExpression>
            </ignoreMissingClassesByRegularExpressions>
          </parameter>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-plugin-plugin</artifactId>
        <configuration>
          <goalPrefix>mycelium</goalPrefix>
        </configuration>
      </plugin>
      <!-- The class path for the Javadoc of scripts/package-repository. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>compile</includeScope>
              <outputFile>${project.build.directory}/class-path.txt</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
