/**
 * Reads and writes the records that the recipes store. This package is not part of the API.
 *
 * <p>Builds of different ages share these records, so all of them follow one rule:
 *
 * <ol>
 *   <li>A record without the field {@code formatVersion} has version 1.
 *   <li>A reader ignores a field that it does not know.
 *   <li>A reader refuses a newer version, and never takes an unreadable record for absent.
 *   <li>A field that restricts something raises the version of the records that use it.
 *   <li>A writer that changes a record preserves the fields that it does not know.
 * </ol>
 *
 * <p>To add an optional field, append a {@code @Nullable} component to the stored record. To add a
 * restriction, also raise {@link io.quorate.recipes.internal.stored.StoredFormat#version}, and let
 * the record implement {@link io.quorate.recipes.internal.stored.StoredJson.Versioned}. Never
 * rename or remove a field, and add no constant to a stored enum. See
 * docs/adr/0056-stored-records.md.
 */
@NullMarked
package io.quorate.recipes.internal.stored;

import org.jspecify.annotations.NullMarked;
