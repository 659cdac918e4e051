/** Tests that use the published jars. */
@NullMarked
package io.quorate.spring.starter;

import org.jspecify.annotations.NullMarked;
