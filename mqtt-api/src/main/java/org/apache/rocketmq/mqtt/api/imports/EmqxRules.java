// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.api.imports.Erlang.Atom;
import org.apache.rocketmq.mqtt.api.imports.Erlang.Tuple;
import org.apache.rocketmq.mqtt.common.internal.access.EmqxClients;
import org.apache.rocketmq.mqtt.common.internal.access.EmqxRule;

/** Translates the rules of EMQX 4 and 5 that are written as terms of Erlang, as in its {@code acl.conf}. */
final class EmqxRules {

    static final Atom ALL = new Atom("all");

    private EmqxRules() {}

    static void read(String text, Contents contents) {
        ErlangText terms = new ErlangText(text);
        while (terms.hasNext()) {
            int line = terms.line();
            try {
                add(line, Erlang.tuple(terms.next()), contents);
            } catch (IllegalArgumentException e) {
                contents.fault(line, e.getMessage(), true);
            }
        }
    }

    static void add(Object place, Tuple rule, Contents contents) {
        boolean mayDeny = !rule.text(0).equals("allow");
        contents.rule(place, mayDeny, () -> contents.linesOf(ruleOf(rule)));
        if (mayDeny && rule.items().size() > 2) {
            contents.note("a deny also refuses the wider subscriptions that include its topic, which EMQX accepts");
        }
    }

    private static EmqxRule ruleOf(Tuple rule) {
        if (rule.items().size() == 2) {
            return new EmqxRule(rule.text(0), clients(rule.get(1)), "all", null, null, null);
        } else if (rule.items().size() != 4) {
            throw new IllegalArgumentException(rule + " (expected: {Permission, Who, Action, Topics})");
        }
        Tuple action =
                rule.get(2) instanceof Tuple withOptions ? withOptions : new Tuple(List.of(rule.get(2), List.of()));
        List<Object> qos = null;
        Object retain = null;
        for (Object each : Erlang.list(action.get(1))) {
            Tuple option = Erlang.tuple(each);
            switch (option.text(0)) {
                case "qos" -> {
                    qos = qos == null ? new ArrayList<>() : qos;
                    qos.addAll(oneOrMore(option.get(1)));
                }
                case "retain" -> retain = option.get(1);
                default -> throw new IllegalArgumentException(option + " (expected: qos or retain)");
            }
        }
        List<String> topics = rule.get(3).equals(ALL)
                ? null
                : oneOrMore(rule.get(3)).stream().map(EmqxRules::topic).toList();
        return new EmqxRule(rule.text(0), clients(rule.get(1)), action.text(0), qos, retain, topics);
    }

    private static List<?> oneOrMore(Object term) {
        return term instanceof List<?> list ? list : List.of(term);
    }

    private static String topic(Object term) {
        return term instanceof Tuple exact && exact.text(0).equals("eq")
                ? EmqxRule.EXACTLY + exact.text(1)
                : Erlang.text(term);
    }

    private static EmqxClients clients(Object term) {
        if (term.equals(ALL)) {
            return EmqxClients.ALL;
        }
        Tuple who = Erlang.tuple(term);
        return switch (who.items().size() == 2 ? who.text(0) : "") {
            case "user", "username" -> named("user", who.get(1));
            case "client", "clientid" -> named("client", who.get(1));
            case "ipaddr" -> EmqxClients.from(who.text(1));
            case "ipaddrs" ->
                Erlang.list(who.get(1)).stream()
                        .map(Erlang::text)
                        .map(EmqxClients::from)
                        .reduce(EmqxClients.NONE, EmqxClients::or);
            case "and" ->
                Erlang.list(who.get(1)).stream().map(EmqxRules::clients).reduce(EmqxClients.ALL, EmqxClients::and);
            case "or" ->
                Erlang.list(who.get(1)).stream().map(EmqxRules::clients).reduce(EmqxClients.NONE, EmqxClients::or);
            default ->
                throw new IllegalArgumentException(
                        who + " (expected: all, or conditions on the user, client id or address)");
        };
    }

    private static EmqxClients named(String key, Object name) {
        if (name instanceof Tuple expression && expression.text(0).equals("re")) {
            return EmqxClients.matching(key, expression.text(1));
        }
        return name.equals(ALL) ? EmqxClients.ALL : EmqxClients.named(key, Erlang.text(name));
    }
}
