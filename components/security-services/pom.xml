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

  <artifactId>security-services</artifactId>
  <version>0.2.1</version>
  <name>Mycelium :: security-services</name>
  <description>CertificateManager, SecurityPolicyEngine and AuditLogger.</description>

  <properties>
    <cel.version>0.15.0</cel.version>
  </properties>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>support</artifactId></dependency>
    <dependency>
      <groupId>dev.cel</groupId>
      <artifactId>cel</artifactId>
      <version>${cel.version}</version>
      <!-- Only CEL's own format for policies is YAML. -->
      <exclusions><exclusion><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>

    <dependency><groupId>io.mycelium</groupId><artifactId>component-kit</artifactId><scope>test</scope></dependency>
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
          <mainClass>io.mycelium.security.SecurityServices</mainClass>
          <retention>24h</retention>
          <memory>32 MiB</memory>
          <permissions><permission>read-audit</permission></permissions>
          <operations>
            <policy.test>Shows which of the most recent tasks these rules would have denied.</policy.test>
            <audit.search>Finds the most recent audit records that match.</audit.search>
            <audit.forward>Sends audit records to a syslog server or a file, until it is cancelled.</audit.forward>
          </operations>
          <inputs>
            <policy.test>rules:text tasks?:number</policy.test>
            <audit.search>component?:text type?:text node?:text text?:text since?:text before?:number limit?:number</audit.search>
            <audit.forward>to:text format?:text</audit.forward>
          </inputs>
          <acceptedPins>
            <acceptedPin>
              <rule>exit</rule>
              <where>com.google.common.util.concurrent.UncaughtExceptionHandlers</where>
              <reason>A handler that a program must install, which nothing here does.</reason>
            </acceptedPin>
          </acceptedPins>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
