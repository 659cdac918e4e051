/**
 * The client and the recipes. An application can compile only against the supported packages.
 *
 * <p>The module is open, because Jackson, the Spring Boot starter and the test kit use its other
 * packages at run time.
 */
open module io.quorate {
  requires transitive java.sql;
  requires transitive micrometer.core;
  requires transitive micrometer.observation;
  requires transitive org.jspecify;
  requires com.fasterxml.jackson.databind;
  requires com.fasterxml.jackson.datatype.jdk8;
  requires com.fasterxml.jackson.datatype.jsr310;
  requires com.github.benmanes.caffeine;
  requires com.nimbusds.jose.jwt;
  requires io.github.resilience4j.core;
  requires io.github.resilience4j.retry;
  requires java.logging;
  requires java.management;
  requires java.naming;
  requires jdk.unsupported;
  requires org.slf4j;
  requires static io.grpc;
  requires static java.desktop;
  requires static jdk.jfr;
  requires static net.javacrumbs.shedlock.core;
  requires static spring.security.crypto;

  exports io.quorate;
  exports io.quorate.client;
  exports io.quorate.data;
  exports io.quorate.grpc;
  exports io.quorate.recipes;
  exports io.quorate.recipes.atomic;
  exports io.quorate.recipes.barrier;
  exports io.quorate.recipes.cache;
  exports io.quorate.recipes.config;
  exports io.quorate.recipes.discovery;
  exports io.quorate.recipes.group;
  exports io.quorate.recipes.jdbc;
  exports io.quorate.recipes.job;
  exports io.quorate.recipes.leader;
  exports io.quorate.recipes.lock;
  exports io.quorate.recipes.queue;
  exports io.quorate.shedlock;
}
