/** Tests that step the journal's classes by hand. */
package io.nokv.fsmeta.exec.journal;
