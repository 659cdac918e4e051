/** Tests of the configuration import. */
@NullMarked
package io.quorate.spring.config;

import org.jspecify.annotations.NullMarked;
