/** Lets gRPC channels call {@code quorate:///SERVICE}. Add gRPC to use this package. */
@NullMarked
package io.quorate.grpc;

import org.jspecify.annotations.NullMarked;
