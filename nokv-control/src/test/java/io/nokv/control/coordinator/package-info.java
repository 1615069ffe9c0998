/** Tests of {@link io.nokv.control.coordinator}. */
package io.nokv.control.coordinator;
