using Netcd.Disk.Managed;
using Netcd.TestKit;

namespace Netcd.Disk.Tests;

/// <summary>The managed forms answer random calls as Linux does.</summary>
public sealed class ManagedDiskTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 20)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Open_and_mapped_files_survive_renames_and_deletions(int seed)
    {
        var (native, managed) = (RealDisk.Instance, ManagedDisk.Instance);
        Assert.Equal(
            Run(seed, native.Open, native.Rename, native.DeleteFile, file => native.Map(file, 1 << 20)),
            Run(seed, managed.Open, managed.Rename, managed.DeleteFile, file => ((ManagedFile)file).Shared.Map(1 << 20)));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void An_image_is_changed_across_the_end_of_its_file_which_stays_as_it_is(int seed)
    {
        using var folder = new TemporaryDirectory();
        var (random, path) = (new Random(seed), folder.File("a"));
        var original = Bytes(random, seed == 1 ? 0 : random.Next(10_000));
        File.WriteAllBytes(path, original);
        using IFileImage native = new OverlayImage(path, (RealDiskFile)RealDisk.Instance.Open(path, DiskOpenMode.Read));
        using IFileImage managed = new ManagedImage(path, (ManagedFile)ManagedDisk.Instance.Open(path, DiskOpenMode.Read));
        for (var step = 0; step < 200; step++)
        {
            var (at, data, isWrite) = (random.Next(20_000), Bytes(random, 1 + random.Next(6000)), random.Next(4) > 0);
            var (from, count) = (random.Next(26_000), random.Next(8000));
            Assert.Equal(Change(native), Change(managed));

            string Change(IFileImage image)
            {
                if (isWrite)
                {
                    image.Write(at, data);
                }
                else
                {
                    image.SetLength(at);
                }

                var read = new byte[count];
                return $"{image.Read(from, read)} {Convert.ToHexString(read)} {Convert.ToHexString(image.Span(0, (int)image.LengthBytes))}";
            }
        }

        Assert.Equal(original, File.ReadAllBytes(path));
    }

    private static byte[] Bytes(Random random, int count)
    {
        var bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }

    private static List<string> Run(
        int seed, Func<string, DiskOpenMode, IDiskFile> open, Action<string, string> rename, Action<string> delete, Func<IDiskFile, IMappedFile> map)
    {
        using var root = new TemporaryDirectory();
        var (random, folder) = (new Random(seed), Directory.CreateDirectory(root.File("0")).FullName);
        var files = new (IDiskFile File, IMappedFile Map)?[4];
        var log = new List<string>();
        for (var step = 1; step <= 300; step++)
        {
            var (slot, name, other) = (random.Next(files.Length), $"{folder}/{random.Next(3)}", $"{folder}/{random.Next(3)}");
            var (kind, data) = ((DiskLock)random.Next(3), Bytes(random, 1 + random.Next(50)));
            try
            {
                switch (random.Next(9), files[slot])
                {
                    case (0, _) when name != other:
                        rename(name, other);
                        break;
                    case (1, _):
                        delete(name);
                        break;
                    case (2, _):
                        rename(folder, folder = root.File($"{step}"));
                        break;
                    case (_, null):
                        var opened = open(name, (DiskOpenMode)random.Next(3));
                        files[slot] = (opened, map(opened));
                        break;
                    case (3, _):
                        Close(slot);
                        break;
                    case (4, var (file, _)) when kind != DiskLock.OpenFileDescription:
                        file.Unlock(DiskLock.Flock);
                        log.Add($"{step} locked: {file.TryLock(kind)}");
                        break;
                    case (_, var (file, mapped)):
                        file.Write(random.Next(100), data);
                        file.SyncData();
                        mapped.Grow(file.Length);
                        break;
                }
            }
            catch (IOException problem)
            {
                log.Add($"{step} {problem.GetType().Name}");
            }

            log.AddRange(files.Select(one => one is var (file, mapped)
                ? $"{step} {file.Length} {Convert.ToHexString(mapped.Slice(0, (int)mapped.MappedBytes))}"
                : "closed"));
            log.Add(string.Join(' ', Directory.GetFiles(folder).Order().Select(path => $"{Path.GetFileName(path)}:{new FileInfo(path).Length}")));
        }

        Enumerable.Range(0, files.Length).ToList().ForEach(Close);
        return log;

        void Close(int slot)
        {
            files[slot]?.Map.Dispose();
            files[slot]?.File.Dispose();
            files[slot] = null;
        }
    }
}
