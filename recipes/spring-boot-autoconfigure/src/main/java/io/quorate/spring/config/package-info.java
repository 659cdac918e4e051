/**
 * The configuration import {@code spring.config.import=quorate:}, and changes while the application
 * runs.
 *
 * <p>{@code ImportResolver} gives Spring Boot the documents of one {@code Snapshot}. {@code
 * Loading} repeats Spring Boot's loading, to find all imports at the start and for each change.
 * {@code Check} binds and validates each change on new objects. {@code LiveEnvironment} then
 * changes the environment, {@code Live} and the log levels. It replaces no bean.
 *
 * <h2>Loading</h2>
 *
 * <ul>
 *   <li>A last segment with a dot names a document, so end a root such as {@code
 *       quorate:/config/v1.2/} with a slash.
 *   <li>When a process applies a change, it reloads all files and imports, and runs each {@code
 *       EnvironmentPostProcessor}. At startup this happens at least three times. Consider this if
 *       an import creates credentials, as Vault can.
 *   <li>Listeners and initializers do not run again, so Spring translates a deprecated property
 *       name only at startup.
 *   <li>A central document cannot set the connection to Quorate, {@code quorate.config.*} or the
 *       files of decryption keys. It can still change the server of a local import, such as
 *       Vault's.
 *   <li>A child context follows changes only if it has its own import. Spring Cloud's bootstrap
 *       context gets no central values.
 *   <li>An invalid value prevents the start even with a local copy.
 * </ul>
 *
 * <h2>The check of a proposed value</h2>
 *
 * <p>The check runs the constructors, setters, converters and validators of properties classes. It
 * runs no {@code @Bean} method, no {@code @PostConstruct} method and no SpEL, so a process can
 * still reject the change when it applies it. A process checks only the values that it would use.
 * The check has further limits:
 *
 * <ul>
 *   <li>It skips a property whose conversion could open something, such as a path or a URL.
 *   <li>For a class that holds connections, such as a {@code DataSource}, it converts only the
 *       top-level numbers and booleans. The same applies to a class that has mutable static fields
 *       or injects beans.
 *   <li>It runs only the post-processors in {@code quorate.config.check-post-processors}, and does
 *       not reload imports such as Vault.
 *   <li>It refuses a new key unless a properties bean binds it, the metadata of a library lists it,
 *       or the application has tried to read it.
 *   <li>It can miss the removal of a key that a nested placeholder needs, or to which another
 *       property also refers.
 * </ul>
 *
 * <p>During a stage, a health component fails if it is neither {@code UP} nor {@code UNKNOWN}, or
 * needs more than 3 s. One that failed before the rollout does not count.
 */
@NullMarked
package io.quorate.spring.config;

import org.jspecify.annotations.NullMarked;
