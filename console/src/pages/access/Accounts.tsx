import { useQuery } from "../../api.ts";
import { count } from "../../format.ts";
import { Card, Table } from "../../parts/Cards.tsx";
import { Command } from "../../parts/Command.tsx";
import { Empty, Loaded, Notice } from "../../parts/Status.tsx";
import { keyName } from "../../text.ts";

interface Permission {
  access: string;
  key: string;
  end: string;
  isPrefix: boolean;
}

interface AccountsAnswer {
  /** Null for a running cluster, which is not asked. */
  isEnabled: boolean | null;
  leftOut: number;
  users: { name: string; roles: string[] }[];
  roles: { name: string; permissions: Permission[] }[];
  rolesCommand: string | null;
  readAt: number;
}

function keysOf({ key, end, isPrefix }: Permission) {
  const [first, last] = [<code>{keyName(key)}</code>, <code>{keyName(end)}</code>];
  if (end === "%00") return ["", "%00"].includes(key) ? "all keys" : <>all keys from {first} on</>;
  return !end ? (
    <>the key {first}</>
  ) : isPrefix ? (
    <>the prefix {first}</>
  ) : (
    <>
      from {first} up to {last}
    </>
  );
}

export function Accounts() {
  const query = useQuery<AccountsAnswer>("accounts");
  return (
    <Loaded query={query}>
      {({ isEnabled, leftOut, users, roles, rolesCommand }) => (
        <>
          {isEnabled === false && users.length > 0 && (
            <Notice tone="warn">Authentication is disabled, so these permissions have no effect.</Notice>
          )}
          {leftOut > 0 && <Notice>Left out: {count(leftOut)} more users and roles. The commands list all.</Notice>}
          <div class="halves">
            <Card title="Users" query={query}>
              {users.length === 0 ? (
                <Empty title="There are no users">Every client that can connect may read and write all keys.</Empty>
              ) : (
                <Table
                  label="Users"
                  heads={["~Name", "~Roles"]}
                  rows={users.map(({ name, roles: held }) => [
                    <strong>{name}</strong>,
                    held.map((role) => (
                      <>
                        <span class="badge">{role}</span>{" "}
                      </>
                    )),
                  ])}
                />
              )}
            </Card>
            <Card title="Roles">
              {roles.length === 0 ? (
                <Empty title="There are no roles" />
              ) : (
                <Table
                  label="Roles"
                  heads={["~Name", "~May"]}
                  rows={roles.map(({ name, permissions }) => [
                    <strong>{name}</strong>,
                    name === "root"
                      ? "do everything"
                      : permissions.length === 0
                        ? "do nothing"
                        : permissions.map((one, index) => (
                            <p key={index}>
                              {one.access === "readwrite" ? "read and write" : one.access} {keysOf(one)}
                            </p>
                          )),
                  ])}
                />
              )}
              <Command text={rolesCommand} />
            </Card>
          </div>
        </>
      )}
    </Loaded>
  );
}
