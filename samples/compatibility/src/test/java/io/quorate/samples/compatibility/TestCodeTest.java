package io.quorate.samples.compatibility;

import io.quorate.architecture.TestCodeContract;

/** The code of this module does not sleep, and draws from fixed seeds. */
class TestCodeTest extends TestCodeContract {}
