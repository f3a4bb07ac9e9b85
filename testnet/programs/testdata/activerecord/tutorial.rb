# The first day with ActiveRecord: migrations, CRUD, associations, transactions and a schema dump.
# It connects through libpq's variables, and prints the same for Weir and PostgreSQL.
require "active_record"
require "tmpdir"

ActiveRecord::Base.establish_connection(adapter: "postgresql", encoding: "unicode")
ActiveRecord::Migration.verbose = false
db = ActiveRecord::Base.connection
migrations = ActiveRecord::MigrationContext.new("#{__dir__}/migrate", ActiveRecord::SchemaMigration)

def dump = ActiveRecord::SchemaDumper.dump(ActiveRecord::Base.connection, StringIO.new).string
  .lines.grep_v(/^\s*(#|enable_extension|$)/).join

def refused
  yield
  puts "accepted"
rescue ActiveRecord::ActiveRecordError => e
  puts e.class
end

2.times { migrations.migrate }
puts dump
migrations.rollback
p migrations.current_version, db.columns(:articles).map(&:name)
migrations.migrate

class Article < ActiveRecord::Base
  has_many :comments, dependent: :destroy
  has_and_belongs_to_many :tags
  validates :title, presence: true
  enum status: %i[draft published]
end

class Comment < ActiveRecord::Base
  belongs_to :article, counter_cache: true
end

class Tag < ActiveRecord::Base; end

hello = Article.create!(title: "Hello", body: "I am on Rails", price: "9.95", labels: %w[a b],
                        details: {pages: 3}, published_on: Date.new(2024, 2, 29))
other = Article.create!(title: "Other")
hello.comments.create!([{author: "Ann"}, {author: "Bob"}])
hello.tags << Tag.create!(name: "ruby")
hello.reload.published!
p Article.find(hello.id).attributes.except("created_at", "updated_at", "token")
p Article.published.pluck(:title), Article.where("title ILIKE ?", "%ELL%").count
p Article.joins(:comments).group(:title).count, Article.where.missing(:comments).pluck(:title)
p Article.includes(:comments, :tags).order(:id).map { |a| [a.comments.size, a.tags.map(&:name)] }
p Article.eager_load(:comments).order("comments.author").limit(1).map(&:title)
p Article.where("details @> ?", {pages: 3}.to_json).exists?, Article.sum(:price).to_s
p Article.order(:id).offset(1).first.title, Article.find_each(batch_size: 1).map(&:id)
Tag.upsert_all([{name: "ruby"}, {name: "sql"}], unique_by: :name)
p Tag.order(:name).pluck(:name), Tag.find_or_create_by!(name: "sql").name

Article.transaction do
  other.lock!.update!(title: "Kept")
  Article.transaction(requires_new: true) do
    other.update!(title: "Undone")
    raise ActiveRecord::Rollback
  end
end
p other.reload.title
refused { Tag.create!(name: "ruby") }
refused { Comment.create!(article_id: 99, author: "Eve") }
refused { hello.comments.create!(author: nil) }
refused { hello.comments.create!(author: "x" * 41) }
refused { Article.update_all("status = -1") }
refused { Article.find(hello.id).then { |stale| hello.update!(body: "1") && stale.update!(body: "2") } }
hello.reload.destroy!
p Article.count, Comment.count
db.reset_pk_sequence!("articles")
p Article.create!(title: "Next").id
db.truncate_tables("comments", "articles_tags", "articles", "tags")

schema = dump
migrations.migrate(0)
p db.tables.sort
2.times { eval(schema) } # db:schema:load
p dump == schema
