/** The types of a statement's parameters: those that the client declares, and those that are inferred outside scalar calls. */
package io.nokv.sql.parameter;
