// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.grader.text.Text;
import io.multiraft.host.transport.SocketAddresses;
import io.multiraft.node.Address;
import java.security.Security;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Parses addresses of servers from the command line and from files. */
public final class Addresses {
    static {
        // Java would otherwise remember the result of a lookup for up to 30 s. It reads these before its first one.
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    private Addresses() {}

    /**
     * Parses addresses that are separated by commas. Some hosts may be unknown, as those of stopped containers are.
     *
     * @param source where the text comes from, for error messages, for example {@code --peers}
     * @throws CannotRunException if an address is invalid or occurs twice, or if all hosts are unknown
     */
    public static List<Address> parse(String source, String text) {
        List<Address> addresses = parseWithoutLookup(source, text);
        if (addresses.stream().noneMatch(Addresses::hasKnownHost)) {
            throw new CannotRunException(Text.format("cluster.unknown-host", source, addresses.get(0)));
        }
        return addresses;
    }

    /** Like {@link #parse}, but all hosts may be unknown. */
    public static List<Address> parseWithoutLookup(String source, String text) {
        List<Address> addresses = new ArrayList<>();
        for (String each : text.split(",", -1)) {
            Address address = parseOne(source, each.strip());
            if (addresses.contains(address)) {
                throw new CannotRunException(Text.format("cluster.address-twice", source, address));
            }
            addresses.add(address);
        }
        return addresses;
    }

    /** Parses the values of the option {@code --route}. */
    public static Map<Address, Address> parseRoutes(List<String> routes) {
        Map<Address, Address> addresses = new LinkedHashMap<>();
        for (String route : routes) {
            String[] parts = route.split("=", -1);
            if (parts.length != 2) {
                throw new CannotRunException(Text.format("cluster.invalid-route", route));
            }
            addresses.put(parseOne("--route", parts[0].strip()), parseOne("--route", parts[1].strip()));
        }
        return addresses;
    }

    /** Parses a single address, whose host may be unknown. */
    public static Address parseOne(String source, String text) {
        if (text.isEmpty() || !SocketAddresses.isWellFormed(new Address(text))) {
            throw new CannotRunException(Text.format("cluster.invalid-address", source, text));
        }
        return new Address(text);
    }

    /** Whether the host name can be resolved now. */
    public static boolean hasKnownHost(Address address) {
        return SocketAddresses.tryResolve(address).isPresent();
    }

    /** The addresses as a user would type them. */
    public static String format(List<?> addresses) {
        return addresses.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
