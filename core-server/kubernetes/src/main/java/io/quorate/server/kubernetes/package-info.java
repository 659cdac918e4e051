/** Keeps the members of an ensemble equal to the pods of a Kubernetes StatefulSet. */
@NullMarked
package io.quorate.server.kubernetes;

import org.jspecify.annotations.NullMarked;
