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

  <artifactId>advanced-consensus</artifactId>
  <version>0.4.0</version>
  <name>Mycelium :: advanced-consensus</name>
  <description>RaftCoordinator, BFTConsensusEngine and TrustCalculator.</description>

  <properties>
    <ratis.version>3.3.0</ratis.version>
  </properties>

  <dependencies>
    <dependency><groupId>io.mycelium</groupId><artifactId>component-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>support</artifactId></dependency>
    <dependency><groupId>io.mycelium</groupId><artifactId>consensus-api</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>${ratis.version}</version></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>${slf4j.version}</version><scope>runtime</scope></dependency>

    <dependency><groupId>io.mycelium</groupId><artifactId>component-kit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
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
          <mainClass>io.mycelium.consensus.AdvancedConsensus</mainClass>
          <retention>1h</retention>
          <memory>128 MiB</memory>
          <!-- Ratis keeps static thread pools and loads native code, so it can't unload from a layer. -->
          <isolation>process</isolation>
          <provides>
            <io.mycelium.consensus.api.Coordination>1.0.0</io.mycelium.consensus.api.Coordination>
          </provides>
          <operations>
            <bft.submit>Orders a value in the BFT group, and returns its index and certificate.</bft.submit>
            <bft.verify>Checks a certificate, and returns its value and index.</bft.verify>
            <bft.status>Shows the members of the BFT group, and how many faults it tolerates.</bft.status>
            <trust.scores>Shows the trust score of each node, with the committed evidence.</trust.scores>
            <serve>Runs this node's members of the consensus groups until it is cancelled.</serve>
            <mycelium.backup>Provides this node's Raft and BFT files to 'mycelium backup'.</mycelium.backup>
            <raft.put>Sets a key.</raft.put>
            <raft.get>Reads a key.</raft.get>
            <raft.delete>Removes a key.</raft.delete>
            <raft.cas>Sets a key if it has the expected value; without one, if it does not exist.</raft.cas>
            <raft.lock>Takes or renews a lock for ttl seconds, and returns its fencing token.</raft.lock>
            <raft.unlock>Releases a lock that is held under this token.</raft.unlock>
            <raft.elect>Stands for an election for ttl seconds; without a candidate, shows the leader.</raft.elect>
            <raft.status>Shows the members of the Raft group, its leader, and whether it has a quorum.</raft.status>
            <raft.recover>Founds a new Raft group from one member's data, after a majority is lost for good.</raft.recover>
          </operations>
          <inputs>
            <bft.submit>value:text</bft.submit>
            <bft.verify>certificate:text group?:text</bft.verify>
            <bft.status/>
            <trust.scores/>
            <serve/>
            <mycelium.backup/>
            <raft.put>key:text value:text</raft.put>
            <raft.get>key:text</raft.get>
            <raft.delete>key:text</raft.delete>
            <raft.cas>key:text expected?:text value:text</raft.cas>
            <raft.lock>name:text owner?:text ttl?:number</raft.lock>
            <raft.unlock>name:text token:number</raft.unlock>
            <raft.elect>name:text candidate?:text ttl?:number</raft.elect>
            <raft.status/>
            <raft.recover>confirm?:boolean</raft.recover>
          </inputs>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
