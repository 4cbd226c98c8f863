// SPDX-License-Identifier: Apache-2.0
/** Lists the keys of a store whose code knows only Get, Put, Append and Delete (ADR 29). */
package io.multiraft.grader.listing;
