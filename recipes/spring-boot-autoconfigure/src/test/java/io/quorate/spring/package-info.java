/** Tests in a real application, against real servers. */
@NullMarked
package io.quorate.spring;

import org.jspecify.annotations.NullMarked;
