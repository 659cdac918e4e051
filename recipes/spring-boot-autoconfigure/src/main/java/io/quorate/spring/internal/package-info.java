/**
 * The types that the packages of the starter share. They can change in any release.
 *
 * <p>Six classes in the other packages depend on private details of Spring, Reactor or Jasypt:
 * {@code SourceList}, {@code PlaceholderCalls}, {@code PostProcessors}, {@code ZnodeResource},
 * {@code Jasypt} and {@code ReactorSteps}. The module {@code samples/spring-config} tests them, and
 * {@code .ci/newest} runs it with the newest releases each night.
 */
@NullMarked
package io.quorate.spring.internal;

import org.jspecify.annotations.NullMarked;
