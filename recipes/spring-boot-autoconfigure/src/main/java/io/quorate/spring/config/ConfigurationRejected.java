package io.quorate.spring.config;

/**
 * The event that the central configuration is invalid. The last valid values stay in effect.
 *
 * @param reason a description for logs
 */
public record ConfigurationRejected(String reason) {}
