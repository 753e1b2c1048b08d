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

  <artifactId>text-search</artifactId>
  <version>0.2.1</version>
  <name>Mycelium :: text-search</name>
  <description>Full-text search over files.</description>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId><version>${lucene.version}</version></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-icu</artifactId><version>${lucene.version}</version></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-kuromoji</artifactId><version>${lucene.version}</version></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-smartcn</artifactId><version>${lucene.version}</version></dependency>
    <!-- Reads the indexes of earlier versions. -->
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-backward-codecs</artifactId><version>${lucene.version}</version></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-core</artifactId></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-highlighter</artifactId><version>${lucene.version}</version></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-queryparser</artifactId><version>${lucene.version}</version></dependency>
    <dependency><groupId>org.carrot2</groupId><artifactId>morfologik-polish</artifactId><version>${morfologik.version}</version></dependency>
    <dependency><groupId>org.carrot2</groupId><artifactId>morfologik-stemming</artifactId><version>${morfologik.version}</version></dependency>
    <dependency><groupId>ua.net.nlp</groupId><artifactId>morfologik-ukrainian-search</artifactId><version>4.9.1</version></dependency>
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
          <mainClass>io.mycelium.search.TextSearch</mainClass>
          <retention>15m</retention>
          <memory>64 MiB</memory>
          <operations>
            <index>Reads the text files of a directory into the index.</index>
            <search>Finds files by words, best first, with the place of each hit.</search>
          </operations>
          <inputs>
            <index>directory:text language?:text</index>
            <search>query:text limit?:number</search>
          </inputs>
          <acceptedPins>
            <acceptedPin>
              <rule>exit</rule>
              <where>org.apache.lucene.facet.taxonomy.PrintTaxonomyStats</where>
              <reason>A tool with a main method, which nothing here calls.</reason>
            </acceptedPin>
            <acceptedPin>
              <rule>exit</rule>
              <where>org.apache.lucene.index.CheckIndex</where>
              <reason>A tool with a main method, which nothing here calls.</reason>
            </acceptedPin>
            <acceptedPin>
              <rule>exit</rule>
              <where>org.apache.lucene.index.IndexUpgrader</where>
              <reason>A tool with a main method, which nothing here calls.</reason>
            </acceptedPin>
            <acceptedPin>
              <rule>exit</rule>
              <where>org.apache.lucene.store.LockStressTest</where>
              <reason>A tool with a main method, which nothing here calls.</reason>
            </acceptedPin>
            <acceptedPin>
              <rule>exit</rule>
              <where>org.apache.lucene.store.LockVerifyServer</where>
              <reason>A tool with a main method, which nothing here calls.</reason>
            </acceptedPin>
            <acceptedPin>
              <rule>jvm-default</rule>
              <where>com.ibm.icu.util.TimeZone</where>
              <reason>Only its own setDefault does that, which nothing here calls.</reason>
            </acceptedPin>
            <acceptedPin>
              <rule>jvm-default</rule>
              <where>com.ibm.icu.util.ULocale</where>
              <reason>Only its own setDefault does that, which nothing here calls.</reason>
            </acceptedPin>
            <acceptedPin>
              <rule>native-code</rule>
              <where>org.apache.lucene.store.PosixNativeAccess</where>
              <reason>Advice for mapped files; the index is read by plain channels.</reason>
            </acceptedPin>
            <acceptedPin>
              <rule>thread</rule>
              <where>com.ibm.icu.impl.ICUNotifier</where>
              <reason>Only when a service of ICU is registered at run time, which nothing here does.</reason>
            </acceptedPin>
            <acceptedPin>
              <rule>thread</rule>
              <where>org.apache.lucene.index.CheckIndex</where>
              <reason>A tool with a main method, which nothing here calls.</reason>
            </acceptedPin>
            <acceptedPin>
              <rule>thread</rule>
              <where>org.apache.lucene.index.ConcurrentMergeScheduler</where>
              <reason>The index is merged by SerialMergeScheduler, on the thread of the task.</reason>
            </acceptedPin>
            <acceptedPin>
              <rule>thread</rule>
              <where>org.apache.lucene.search.ControlledRealTimeReopenThread</where>
              <reason>A reader is opened for each search; nothing reopens one in the background.</reason>
            </acceptedPin>
            <acceptedPin>
              <rule>thread</rule>
              <where>org.apache.lucene.store.LockVerifyServer</where>
              <reason>A tool with a main method, which nothing here calls.</reason>
            </acceptedPin>
            <acceptedPin>
              <rule>thread</rule>
              <where>org.apache.lucene.util.NamedThreadFactory</where>
              <reason>Used by CheckIndex only, which nothing here calls.</reason>
            </acceptedPin>
          </acceptedPins>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
