/**
 * Moves items from one SQL transaction to another through a work queue, while real processes and
 * the database fail. {@code Transfers} runs the test, and {@code TransferProcess} is one process.
 */
package io.quorate.recipes.transfers;
