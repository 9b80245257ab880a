package io.surestate.server.subsystem.webhook;

import io.surestate.api.Names;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The section {@code mail} of a server's configuration.
 *
 * @param program The absolute path of a program that is called as {@code sendmail -i -- ADDRESS}, with the message on its
 *     standard input; the same on all servers. Required.
 * @param from The sender's address. Required.
 * @param envelopeFrom The envelope's sender, which gets bounces. The program then gets {@code -f SENDER} after {@code -i}. Default: none, so
 *     the program decides.
 * @param domain Completes a recipient without {@code @}, such as the user's name. Default: none, so the program decides.
 * @param allowDomains The only domains to which jobs may send mail, besides {@code domain}. Default: any.
 */
public record MailConfig(Path program, String from, String envelopeFrom, String domain, List<String> allowDomains) {
    static final String SCHEME = "mailto:";

    /** Less than RFC 5322 allows: nothing that a mail program takes for an option, a file, a pipe or a route. */
    private static final Pattern ADDRESS = Pattern.compile("\\w[\\w.+'=-]{0,63}(?:@[A-Za-z0-9][A-Za-z0-9.-]{0,188})?");

    public MailConfig(
            @Nullable Path program,
            @Nullable String from,
            @Nullable String envelopeFrom,
            @Nullable String domain,
            @Nullable List<String> allowDomains) {
        this.program = program == null ? Path.of("") : program;
        this.from = from == null ? "" : from;
        this.envelopeFrom = envelopeFrom == null ? "" : envelopeFrom;
        this.domain = domain == null ? "" : domain.toLowerCase(Locale.ROOT);
        this.allowDomains = allowDomains == null
                ? List.of()
                : allowDomains.stream()
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .toList();
        require(this.program.isAbsolute(), "program", this.program.toString(), "an absolute path");
        require(ADDRESS.matcher(this.from).matches(), "from", this.from, "an address such as hpc@example.org");
        require(
                this.envelopeFrom.isEmpty()
                        || ADDRESS.matcher(this.envelopeFrom).matches(),
                "envelopeFrom",
                this.envelopeFrom,
                "an address such as hpc@example.org");
        require(this.domain.isEmpty() || isDomain(this.domain), "domain", this.domain, "such as example.org");
        this.allowDomains.forEach(name -> require(isDomain(name), "allowDomains", name, "such as example.org"));
    }

    private static boolean isDomain(String name) {
        return ADDRESS.matcher("a@" + name).matches();
    }

    private static void require(boolean valid, String key, String value, String expected) {
        if (!valid) {
            throw new IllegalArgumentException(Names.message("mail." + key, value, expected));
        }
    }

    /** The URL of the whole address, if the recipient is well-formed and allowed. */
    Optional<URI> allowed(String recipient) {
        String address = recipient.contains("@") || domain.isEmpty() ? recipient : recipient + "@" + domain;
        String host = address.contains("@")
                ? address.substring(address.indexOf('@') + 1).toLowerCase(Locale.ROOT)
                : "";
        boolean permitted = allowDomains.isEmpty() || host.equals(domain) || allowDomains.contains(host);
        return permitted && ADDRESS.matcher(address).matches()
                ? Optional.of(URI.create(SCHEME + address))
                : Optional.empty();
    }
}
