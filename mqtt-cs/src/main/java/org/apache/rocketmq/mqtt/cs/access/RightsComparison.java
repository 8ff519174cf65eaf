// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.cs.access.Permissions.Right;

/** Compares a login with a user that is not logged in, and so has no address. Thread-safe. */
public record RightsComparison(Authorizer authorizer, Permissions permissions) {

    /** Each check is true if it finds a right that the login lacks. The caller can spread the checks over time. */
    public List<BooleanSupplier> checks(Person claimant, String user) {
        Person named = new Person(claimant.client(), claimant.tenant().qualify(user), claimant.address());
        // With the id of the user, a rule such as site/%c/# would give each login the rights of that user.
        ClientId anotherId = new ClientId(claimant.client().value() + '~');
        Person login = new Person(anotherId, claimant.user(), claimant.address(), claimant.rules());
        List<Right> rights = permissions.rightsToCompare(login, named);
        // A plug-in does not list its topics, so only the right to all topics proves that the login lacks no right.
        if (!(authorizer instanceof RuleAuthorizer) && !authorizer.equals(Authorizer.OPEN)) {
            return rights.stream()
                    .<BooleanSupplier>map(right -> () -> !permissions.has(login, right))
                    .toList();
        }
        List<String> addresses = addressesOf(named);
        return rights.stream()
                .<BooleanSupplier>map(right -> () -> !permissions.has(login, right)
                        && addresses.stream()
                                .anyMatch(address -> permissions.has(at(address, named), right)
                                        && !permissions.has(at(address, login), right)))
                .toList();
    }

    /**
     * An address of each range in which the rules can give the user other rights. If only the address of the login
     * counted, a login from outside the network of the devices would find a user without rights.
     * See {@code ReservedIdsTest#comparesTheRightsAtEachAddress}.
     */
    private List<String> addressesOf(Person user) {
        List<Rule> rules = authorizer instanceof RuleAuthorizer own ? own.rulesOf(user) : List.of();
        Stream<String> borders = rules.stream()
                .flatMap(rule -> Stream.ofNullable(rule.network()))
                .flatMap(network -> Stream.of(network.address(), firstAddressAfter(network)))
                .map(InetAddress::getHostAddress);
        return Stream.concat(Stream.of(user.address(), "0.0.0.0", "::"), borders)
                .distinct()
                .toList();
    }

    /** After the last address of all, this is the first address. */
    private static InetAddress firstAddressAfter(Network network) {
        byte[] bytes = network.address().getAddress();
        for (int bit = network.length() - 1; bit >= 0; bit--) {
            int mask = 0x80 >> (bit % Byte.SIZE);
            bytes[bit / Byte.SIZE] ^= (byte) mask;
            if ((bytes[bit / Byte.SIZE] & mask) != 0) {
                break;
            }
        }
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Person at(String address, Person person) {
        return new Person(person.client(), person.user(), address, person.rules());
    }
}
