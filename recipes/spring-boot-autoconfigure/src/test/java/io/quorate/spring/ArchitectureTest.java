package io.quorate.spring;
import org.junit.jupiter.api.Tag;

import io.quorate.architecture.ArchitectureContract;

/** The rules, for the packages of this module. */
@Tag("slow")
class ArchitectureTest extends ArchitectureContract {}
