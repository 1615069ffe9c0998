/** Tests of {@link io.nokv.control.regions}. */
package io.nokv.control.regions;
