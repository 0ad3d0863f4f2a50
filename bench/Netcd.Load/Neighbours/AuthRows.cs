using Netcd.Proto.EtcdServer;
using static Netcd.Load.Neighbours.Requests;

namespace Netcd.Load.Neighbours;

/// <summary>Rows with many logins, roles or permissions.</summary>
internal static class AuthRows
{
    private const string User = "user";

    public static NeighbourRow[] All =>
    [
        Logins("logs in {0} times at once", User, call => call.ExpectSuccess()),
        Logins("tries {0} wrong passwords at once", "wrong", call => call.ExpectRefusal("authentication failed")),
        new("collects {0} tokens", 262_144, scene => scene.ConnectAs(null).CallMany(
            "Auth/Authenticate", scene.Size, 256, _ => new AuthenticateRequest { Name = User, Password = User }))
        {
            HasAuth = true, Prepare = scene => AddUser(scene.Connect(), User),
        },
        new("reads, writes and changes a user with {0} roles", 1000, UseAndChange) { Prepare = AddRoles },
        new("reads, writes and changes a role with {0} permissions", 10_000, UseAndChange) { Prepare = AddPermissions },
    ];

    // At the default cost of 10, hashing would take a minute.
    private static NeighbourRow Logins(string name, string password, Action<RawCall> check) => new(name, 1024, scene =>
    {
        var connection = scene.ConnectAs(null);
        var login = new AuthenticateRequest { Name = User, Password = password };
        var calls = Enumerable.Range(0, scene.Size).Select(_ => connection.Start("Auth/Authenticate", login)).ToList();
        calls.ForEach(call => check(connection.Finish(call)));
    })
    {
        HasAuth = true, Flags = ["--bcrypt-cost=5"], Prepare = scene => AddUser(scene.Connect(), User),
    };

    private static void AddRoles(Scene scene)
    {
        var connection = scene.Connect();
        AddUser(connection, User);
        connection.CallMany("Auth/RoleAdd", scene.Size, 64, number => new AuthRoleAddRequest { Name = Key(number) });
        connection.CallMany("Auth/RoleGrantPermission", scene.Size, 64, number => Permit(Key(number), Folder(number)));
        connection.CallMany("Auth/UserGrantRole", scene.Size, 16, number =>
            new AuthUserGrantRoleRequest { User = User, Role = Key(number) });
        scene.EnableAuth();
    }

    private static void AddPermissions(Scene scene)
    {
        // The user gets the role last, because each change makes Go rebuild the permissions of all users.
        var connection = scene.Connect();
        connection.Call("Auth/RoleAdd", new AuthRoleAddRequest { Name = "large" });
        connection.CallMany("Auth/RoleGrantPermission", scene.Size, 16, number => Permit("large", Folder(number)));
        AddUser(connection, User);
        connection.Call("Auth/UserGrantRole", new AuthUserGrantRoleRequest { User = User, Role = "large" });
        scene.EnableAuth();
    }

    private static string Folder(int number) => $"{Key(number, Written)}/";

    // A change makes the server work out the user's permissions again.
    private static void UseAndChange(Scene scene)
    {
        var (root, user) = (scene.Connect(), scene.ConnectAs(User));
        for (var change = 0; change < 5; change++)
        {
            user.CallMany("KV/Put", 100, 100, number => Put(Folder(number % scene.Size), 1));
            user.CallMany("KV/Range", 100, 100, number => List(Folder(number % scene.Size)));
            root.Call("Auth/RoleGrantPermission", Permit(User, Key(change)));
        }
    }
}
