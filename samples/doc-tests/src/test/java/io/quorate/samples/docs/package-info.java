/** Tests of pages whose code needs third-party libraries to compile. */
@NullMarked
package io.quorate.samples.docs;

import org.jspecify.annotations.NullMarked;
