package io.quorate.architecture;

/** Checks the architecture rules for the packages of quorate-client. */
class ArchitectureTest extends ArchitectureContract {}
