package io.quorate.server.http;

import io.quorate.architecture.ArchitectureContract;
import org.junit.jupiter.api.Tag;

/** The rules, for the packages of this module. */
@Tag("slow")
class ArchitectureTest extends ArchitectureContract {}
