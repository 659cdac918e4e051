/** The types that the packages of the starter share. They can change in any release. */
@NullMarked
package io.quorate.spring.internal;

import org.jspecify.annotations.NullMarked;
