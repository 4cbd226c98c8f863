// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

/**
 * A patch is invalid. The message continues a sentence that begins with the name of the patch, for example "contains no
 * diff".
 */
public final class BadPatchException extends Exception {
    BadPatchException(String message) {
        super(message);
    }
}
