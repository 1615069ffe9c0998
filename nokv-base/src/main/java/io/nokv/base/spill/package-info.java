/** A sorted map that moves to a temporary file when it outgrows its memory. */
package io.nokv.base.spill;
