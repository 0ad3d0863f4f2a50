using System.Globalization;
using System.Text;
using Google.Protobuf;
using Netcd.Base;
using Netcd.Proto.Auth;
using Netcd.Proto.EtcdServer;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Clients.Operations;

/// <summary>Changes users and roles, switches authentication on and off, and logs in.</summary>
internal sealed class UserOperations(ClientSide side, KeyRequests requests)
{
    private static readonly string[] Users = ["ann", "bob", "cat"];
    private static readonly string[] Roles = ["r1", "r2", "r3"];
    private static readonly string[] Passwords = ["one", "two"];

    private readonly List<SimCaller> _logins = [];

    // Each costs a millisecond.
    private int _hashesLeft = side.Plan.Has(ClientAction.Login) ? 40 : 0;
    private int _forgeriesLeft = 4;
    private int _reusesLeft = 20;

    /// <summary>Raised with the caller and the token of each login.</summary>
    public event Action<SimCaller>? LoggedIn;

    private Prng Prng => side.Prng;

    private ModelAuth Auth => side.Model.Now.Auth;

    public SimCaller DrawCaller() => !side.Plan.HasUsers || Prng.Percent(40) ? side.Root
        : Prng.Percent(10) ? SimCaller.Nobody
        : new SimCaller(Prng.Pick(Users));

    /// <summary>Returns the last login that a member has reached, if possible one that is still valid; null if there is none.</summary>
    public SimCaller? LastLoginAt(MemberLink link)
    {
        var reached = _logins.FindAll(login => login.LoginIndex <= link.AppliedIndex);
        return reached.FindLast(login => Auth.Accepts(login.Name, login.LoginIndex)) ?? reached.LastOrDefault();
    }

    /// <summary>Gives most users some rights, and switches authentication on.</summary>
    public async Task SetUpAsync(SimClient client)
    {
        List<IMessage> steps = [NewUser(ModelAuth.Root), new AuthUserGrantRoleRequest { User = ModelAuth.Root, Role = ModelAuth.Root }];
        foreach (var (user, role) in Users.Zip(Roles))
        {
            steps.AddRange([NewUser(user), new AuthRoleAddRequest { Name = role }, Grant(role), new AuthUserGrantRoleRequest { User = user, Role = role }]);
        }

        foreach (var step in steps.Append(new AuthEnableRequest()).TakeWhile(_ => !side.IsWindingDown))
        {
            await side.WriteAsync(side.NewCall(side.Root, client.NextLink(), step));
        }
    }

    public Task ChangeAsync(SimClient client) => side.WriteAsync(client.NewRootCall(DrawChange()));

    /// <summary>Sends odd requests with a token whose login seems to be on its way, so that they wait for it.</summary>
    public Task ForgeAsync(SimClient client)
    {
        if (!Auth.IsEnabled || _forgeriesLeft-- <= 0)
        {
            return Task.CompletedTask;
        }

        var token = Encoding.ASCII.GetBytes($"madeUpByAForger.{side.Model.Index + Prng.Wild(0, 20)}");
        var forger = new SimCaller("forger") { Token = token, LoginIndex = int.MaxValue };
        return Task.WhenAll(Enumerable.Range(0, Prng.Next(4, 16)).Select(_ =>
        {
            if (Prng.Percent(50))
            {
                return (Task)side.WriteAsync(client.NewCall(Prng.Percent(70) ? DrawChange() : requests.Put(requests.Key()), caller: forger));
            }

            var request = Prng.Pick<IMessage>(
                [new LeaseTimeToLiveRequest { ID = requests.Lease() }, new LeaseLeasesRequest(), new MemberListRequest(), new StatusRequest()]);
            return side.CallAsync(side.Encoded(client.NewCall(request, caller: forger), oddPercent: 100));
        }));
    }

    /// <summary>Uses the token of an earlier login at every member, often during and after a change that ends it or its rights.</summary>
    public async Task ReuseTokenAsync(SimClient client)
    {
        if (_logins.Count == 0 || _reusesLeft-- <= 0)
        {
            return;
        }

        var caller = _logins[^Prng.Wild(1, _logins.Count)];
        await Task.WhenAll(UseAsync(), OutdateAsync(client, caller.Name));
        await UseAsync();

        Task UseAsync() => Task.WhenAll(side.Serving.Select(link =>
        {
            side.World.Tally.Add(Auth.Accepts(caller.Name, caller.LoginIndex) ? "calls with an old token" : "calls with a revoked token");
            return Prng.Percent(50)
                ? side.WriteAsync(client.NewCall(requests.Put(requests.Key()), link: link, caller: caller))
                : side.ReadAsync(client.NewCall(requests.Range(ModelRange.One(requests.Key())), link: link, caller: caller));
        }));
    }

    public async Task LoginAsync(SimClient client)
    {
        if (!Auth.IsEnabled && Prng.Percent(80) || _hashesLeft-- <= 0)
        {
            return;
        }

        var name = Prng.Pick(Users);
        var password = Prng.Percent(85) ? Auth.Users.GetValueOrDefault(name)?.Password ?? "" : Prng.Pick(Passwords);
        var call = client.NewCall(new AuthenticateRequest { Name = name, Password = password }, caller: SimCaller.Nobody);
        call.IsLinearizable = true;
        if (await side.CallAsync(call, MayEndWith))
        {
            side.Judge.Justify(call, call.Status, MayEndWith(Grpc.Status.OK));

            // A token ends with the index of the entry before its login.
            var token = call.Response<AuthenticateResponse>().Token;
            var index = int.Parse(token.AsSpan(token.IndexOf('.', StringComparison.Ordinal) + 1), CultureInfo.InvariantCulture) + 1;
            client.Caller = new SimCaller(name) { Token = Encoding.ASCII.GetBytes(token), LoginIndex = index };
            _logins.Add(client.Caller);
            LoggedIn?.Invoke(client.Caller);
        }

        bool MayEndWith(Grpc.Status status) => side.Model.AnySince(call.FirstIndex, moment => status == (
            !moment.Auth.IsEnabled ? ModelErrors.AuthNotEnabled
            : !moment.Auth.Users.TryGetValue(name, out var user) ? ModelErrors.AuthFailed
            : user.Password is null ? ModelErrors.NoPasswordUser
            : user.Password == password ? Grpc.Status.OK : ModelErrors.AuthFailed));
    }

    private async Task OutdateAsync(SimClient client, string user)
    {
        var role = Roles[Array.IndexOf(Users, user)];
        IMessage[] steps = Prng.Next(8) switch
        {
            0 when _hashesLeft-- > 0 => [new AuthUserChangePasswordRequest { Name = user, Password = Prng.Pick(Passwords) }],
            1 => [new AuthUserDeleteRequest { Name = user }, NewUser(user), new AuthUserGrantRoleRequest { User = user, Role = role }],
            2 => [new AuthDisableRequest(), new AuthEnableRequest()],
            3 => [new AuthUserRevokeRoleRequest { Name = user, Role = role }],
            _ => [],
        };
        foreach (var step in steps)
        {
            await side.WriteAsync(side.NewCall(side.Root, client.NextLink(), step));
        }
    }

    private AuthUserAddRequest NewUser(string name) => name != ModelAuth.Root && _hashesLeft-- > 0
        ? new AuthUserAddRequest { Name = name, Password = Prng.Pick(Passwords) }
        : new AuthUserAddRequest { Name = name, Options = new UserAddOptions { NoPassword = true } };

    private AuthRoleGrantPermissionRequest Grant(string role)
    {
        var span = Prng.Percent(20) ? ModelRange.One(requests.Key()) : requests.Span();
        var type = Prng.Percent(60) ? Permission.Types.Type.Readwrite : (Permission.Types.Type)Prng.Next(2);
        return new AuthRoleGrantPermissionRequest { Name = role, Perm = new Permission { Key = span.Key, RangeEnd = span.End, PermType = type } };
    }

    private IMessage DrawChange()
    {
        var user = Prng.Percent(8) ? ModelAuth.Root : Prng.Pick(Users);
        var role = Prng.Percent(8) ? ModelAuth.Root : Prng.Pick(Roles);
        var granted = Auth.Roles.GetValueOrDefault(role, []);
        var permission = granted.Count > 0 && Prng.Percent(90) ? Prng.Pick(granted) : new Permission { Key = requests.Key() };
        return Prng.Next(26) switch
        {
            0 => new AuthDisableRequest(),
            1 or 2 or 3 => !Auth.Users.TryGetValue(ModelAuth.Root, out var root) ? NewUser(ModelAuth.Root)
                : root.Roles.Contains(ModelAuth.Root) || Prng.Percent(20) ? new AuthEnableRequest()
                : new AuthUserGrantRoleRequest { User = ModelAuth.Root, Role = ModelAuth.Root },
            4 or 5 => NewUser(user),
            6 => new AuthUserDeleteRequest { Name = user },
            7 when _hashesLeft-- > 0 => new AuthUserChangePasswordRequest { Name = user, Password = Prng.Pick(Passwords) },
            8 or 9 or 10 => new AuthUserGrantRoleRequest { User = user, Role = role },
            11 => new AuthUserRevokeRoleRequest { Name = user, Role = role },
            12 or 13 => new AuthRoleAddRequest { Name = role },
            14 => new AuthRoleDeleteRequest { Role = role },
            15 or 16 or 17 => new AuthRoleRevokePermissionRequest { Role = role, Key = permission.Key, RangeEnd = permission.RangeEnd },
            18 => new AuthStatusRequest(),
            19 => new AuthUserGetRequest { Name = user },
            20 => new AuthRoleGetRequest { Role = role },
            21 => Prng.Percent(50) ? new AuthUserListRequest() : new AuthRoleListRequest(),

            // Go's sort is stable only for short lists.
            _ => granted.Count < 10 ? Grant(role) : new AuthStatusRequest(),
        };
    }
}
