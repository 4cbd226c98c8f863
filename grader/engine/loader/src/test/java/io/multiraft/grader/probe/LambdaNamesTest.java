// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LambdaNamesTest {
    @ParameterizedTest
    @CsvSource({
        "start, start",
        "lambda, lambda",
        "lambda$start$12, start",
        "lambda$new$0, new",
        "lambda$迁移$0, 迁移",
        "lambda$byKey$8a7f3c1e$1, byKey",
        "Log$Entry.lambda$load$1(Log.java:41), Log$Entry.load(Log.java:41)"
    })
    void aLambdaHasTheNameOfItsMethod(String compiled, String declared) {
        assertThat(LambdaNames.withoutLambda(compiled)).isEqualTo(declared);
    }
}
