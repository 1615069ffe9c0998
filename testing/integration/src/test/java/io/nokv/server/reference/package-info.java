/** Generates the lists of the reference manual from the code. Start with {@link io.nokv.server.reference.Regions}. */
package io.nokv.server.reference;
