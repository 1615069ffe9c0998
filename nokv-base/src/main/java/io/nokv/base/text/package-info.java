/** The comparison of names, for the suggestions in error messages. */
package io.nokv.base.text;
