package io.surestate.statemachine.resource;

import io.surestate.api.Names;
import io.surestate.api.Roles;
import io.surestate.api.limits.AccessLimits;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.User;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.ClusterState;
import java.util.regex.Pattern;

/** The settings of single principals: whether they are disabled, and their default tenant. */
public final class UserKind extends ResourceKind<User> {
    private static final Pattern OIDC = Pattern.compile("oidc:\\P{Cntrl}{1,240}");

    UserKind() {
        super(KindCase.USER, User.class, User.parser(), User::getName, AccessLimits.USERS_MAX);
    }

    /** The defaults if the principal has no object. */
    public User of(ClusterState state, String principal) {
        return in(state).getOrDefault(principal, User.getDefaultInstance());
    }

    /** The bootstrap principal cannot be named, so that no object locks out everybody who could delete it. */
    @Override
    public User admit(User user) {
        if (!OIDC.matcher(user.getName()).matches()) {
            require(Roles.accountProblem("name", user.getName()));
        }
        if (!user.getDefaultTenant().isEmpty()) {
            require(Names.subdomainProblem("defaultTenant", user.getDefaultTenant()));
        }
        return User.newBuilder()
                .setName(user.getName())
                .setDisabled(user.getDisabled())
                .setDefaultTenant(user.getDefaultTenant())
                .build();
    }

    @Override
    public int level() {
        return FeatureLevels.MEMBERS;
    }

    @Override
    public boolean isAdminOnly() {
        return true;
    }
}
