// SPDX-License-Identifier: Apache-2.0
import io.multiraft.client.KeyValueStore;
import io.multiraft.client.UnknownOutcomeException;
import java.util.concurrent.CompletableFuture;

/** Arguments: the addresses of the cluster, and a number of visits. */
public final class Example {
    public static void main(String[] args) {
        String addresses = args.length > 0 ? args[0] : "127.0.0.1:6081,127.0.0.1:6082,127.0.0.1:6083";
        int visits = args.length > 1 ? Integer.parseInt(args[1]) : 100;

        // snippet use
        try (KeyValueStore store = KeyValueStore.connect(addresses)) {
            store.put("greeting", "hello");
            store.append("greeting", ", world");
            System.out.println(store.get("greeting").orElse("no such key"));

            // Each append takes effect exactly once, even if a leader crashes or the bucket moves.
            store.delete("visits");
            for (int i = 1; i <= visits; i++) {
                CompletableFuture.allOf(store.appendAsync("visits", "x"), store.putAsync("visitor", "number " + i))
                        .join();
            }
            System.out.println(store.get("visits").orElse("").length() + " visits");

            try {
                store.append("greeting", "!");
            } catch (UnknownOutcomeException e) {
                System.err.println("Do not repeat this append: " + e.getMessage());
            }
        }
        // end
    }
}
