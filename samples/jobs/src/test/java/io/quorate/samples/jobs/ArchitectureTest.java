package io.quorate.samples.jobs;

import io.quorate.architecture.ArchitectureContract;

/** The architecture rules, for the small programs. */
class ArchitectureTest extends ArchitectureContract {}
