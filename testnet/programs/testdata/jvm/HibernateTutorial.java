import jakarta.persistence.*;
import java.math.BigDecimal;
import java.time.*;
import java.util.*;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;

/** Creates, updates and validates a schema without naming a dialect, and works with entities. */
public class HibernateTutorial {
  public enum Genre { NOVEL, SCIENCE }

  @Entity(name = "Author")
  public static class Author {
    @Id @GeneratedValue Long id;
    @Column(nullable = false, unique = true, length = 80) String name;
    @OneToMany(mappedBy = "author", cascade = CascadeType.ALL, orphanRemoval = true)
    List<Book> books = new ArrayList<>();
    @ElementCollection Set<String> aliases = new HashSet<>();
  }

  @Entity(name = "Book")
  @Table(indexes = @Index(name = "book_title", columnList = "title"))
  public static class Book {
    @Id @GeneratedValue(strategy = GenerationType.IDENTITY) Long id;
    @Version int version;
    String title;
    @Column(precision = 8, scale = 2) BigDecimal price;
    @Enumerated(EnumType.STRING) Genre genre;
    Genre shelf;
    LocalDate published;
    LocalDateTime added = LocalDateTime.of(2024, 2, 29, 12, 0);
    Instant seen = Instant.ofEpochSecond(1700000000);
    double weight;
    boolean lent;
    byte[] cover = {1, 2};
    String[] keywords = {"a", "b"};
    @ManyToOne(fetch = FetchType.LAZY) Author author;
    @ManyToMany(cascade = CascadeType.PERSIST) Set<Tag> tags = new HashSet<>();
  }

  @Entity(name = "Tag")
  public static class Tag {
    @Id @GeneratedValue UUID id;
    String name;
  }

  /** The entity that the update adds. */
  @Entity(name = "Review")
  public static class Review {
    @Id @GeneratedValue Long id;
    @ManyToOne Book book;
  }

  static SessionFactory open(String url, String action, Class<?>... more) {
    var c = new Configuration().addAnnotatedClasses(Author.class, Book.class, Tag.class)
        .addAnnotatedClasses(more)
        .setProperty("hibernate.connection.url", url)
        .setProperty("hibernate.hbm2ddl.auto", action)
        .setProperty("hibernate.hbm2ddl.halt_on_error", "true");
    return c.buildSessionFactory();
  }

  static void print(SessionFactory f, String hql) {
    f.inTransaction(s -> System.out.println(
        Arrays.deepToString(s.createSelectionQuery(hql, Object[].class).list().toArray())));
  }

  public static void main(String[] args) {
    // Hibernate loads the entities by name, and the source launcher has a class loader of its own.
    Thread.currentThread().setContextClassLoader(HibernateTutorial.class.getClassLoader());
    open(args[0], "create").close();
    try (var f = open(args[0], "create")) {
      f.inTransaction(s -> {
        var author = new Author();
        author.name = "Ann";
        author.aliases.add("A.");
        var tag = new Tag();
        tag.name = "classic";
        for (int i = 1; i <= 3; i++) {
          var b = new Book();
          b.title = "Volume " + i;
          b.price = new BigDecimal(i + ".50");
          b.genre = b.shelf = Genre.values()[i % 2];
          b.published = LocalDate.of(2000 + i, 1, 1);
          b.author = author;
          b.tags.add(tag);
          author.books.add(b);
        }
        s.persist(author);
      });
      f.inTransaction(s -> s.find(Book.class, 1L, LockModeType.PESSIMISTIC_WRITE).title = "First");
      f.inTransaction(s -> s.createMutationQuery(
          "update Book set price = price * 2 where author.id in (select id from Author where name = :name)")
          .setParameter("name", "Ann").executeUpdate());
      f.inTransaction(s -> s.createSelectionQuery("from Author a join fetch a.books", Author.class)
          .getSingleResult().books.removeIf(b -> b.id == 3));
      print(f, "select title, version, price, genre, added, seen, cover, keywords from Book order by id");
      print(f, "select a.name, count(b), sum(b.price) from Author a join a.books b group by a.name");
      print(f, "select b.title, year(b.published), size(b.tags) from Book b join b.tags t "
          + "where t.name ilike 'CLASS%' order by b.title limit 1 offset 1");
      print(f, "select name, id from Author a where 'A.' member of a.aliases");
    }
    open(args[0], "update", Review.class).close();
    open(args[0], "update", Review.class).close();
    try (var f = open(args[0], "validate", Review.class)) {
      print(f, "select count(*), (select count(*) from Review) from Book");
    }
  }
}
