/** Tests with the jars that users take. */
@NullMarked
package io.quorate.spring.starter;

import org.jspecify.annotations.NullMarked;
