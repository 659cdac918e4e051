/** Lets a test drive the recipes. See {@link io.quorate.test.TestJobs}. */
@NullMarked
package io.quorate.test;

import org.jspecify.annotations.NullMarked;
