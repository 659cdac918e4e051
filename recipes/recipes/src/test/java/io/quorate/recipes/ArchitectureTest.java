package io.quorate.recipes;

import io.quorate.architecture.ArchitectureContract;

/** Checks the architecture rules for the packages of this module. */
class ArchitectureTest extends ArchitectureContract {}
