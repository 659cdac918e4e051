/** Tests of registration and load balancing. */
@NullMarked
package io.quorate.spring.discovery;

import org.jspecify.annotations.NullMarked;
